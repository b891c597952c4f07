//! Storage on the simulated disk. Every write is atomic, and durable when it returns.

use crate::protocol::{emit, Files, Output};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{Entry, Snapshot, StopSign, Storage, StorageOp, StorageResult};
use serde::{Deserialize, Serialize};

const FILE: &str = "state";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Value(pub u64);

impl Entry for Value {
    type Snapshot = Values;
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Values(pub Vec<u64>);

impl Snapshot<Value> for Values {
    fn create(entries: &[Value]) -> Self {
        Values(entries.iter().map(|entry| entry.0).collect())
    }

    fn merge(&mut self, delta: Self) {
        self.0.extend(delta.0);
    }

    fn use_snapshots() -> bool {
        crate::uses("snapshots")
    }
}

#[derive(Default, Serialize, Deserialize)]
pub struct Disk {
    log: Vec<Value>,
    /// The index of the first entry in `log`.
    first: usize,
    promise: Option<Ballot>,
    accepted: Option<Ballot>,
    decided: usize,
    compacted: usize,
    snapshot: Option<Values>,
    stop_sign: Option<StopSign>,
}

impl Disk {
    pub fn load(files: &Files) -> Self {
        match files.get(FILE) {
            Some(text) => serde_json::from_str(text).unwrap(),
            None => Disk::default(),
        }
    }

    fn offset(&self, index: usize) -> StorageResult<usize> {
        Ok(index
            .checked_sub(self.first)
            .ok_or("write to a trimmed index")?)
    }
}

impl Storage<Value> for Disk {
    fn write_atomically(&mut self, changes: Vec<StorageOp<Value>>) -> StorageResult<()> {
        for change in changes {
            match change {
                StorageOp::AppendEntry(entry) => self.log.push(entry),
                StorageOp::AppendEntries(entries) => self.log.extend(entries),
                StorageOp::AppendOnPrefix(index, entries) => {
                    self.log.truncate(self.offset(index)?);
                    self.log.extend(entries);
                }
                StorageOp::Trim(index) => {
                    self.log.drain(..self.offset(index)?.min(self.log.len()));
                    self.first = index;
                }
                StorageOp::SetPromise(ballot) => self.promise = Some(ballot),
                StorageOp::SetAcceptedRound(ballot) => self.accepted = Some(ballot),
                StorageOp::SetDecidedIndex(index) => self.decided = index,
                StorageOp::SetCompactedIdx(index) => self.compacted = index,
                StorageOp::SetSnapshot(snapshot) => self.snapshot = snapshot,
                StorageOp::SetStopsign(sign) => self.stop_sign = sign,
            }
        }
        let data = serde_json::to_string(self)?;
        emit(Output::Write { file: FILE, data });
        emit(Output::Sync);
        Ok(())
    }

    fn get_entries(&self, from: usize, to: usize) -> StorageResult<Vec<Value>> {
        // The trait requires an empty result if any part of the range is missing.
        if from < self.first || to < from || to > self.first + self.log.len() {
            return Ok(vec![]);
        }
        Ok(self.log[from - self.first..to - self.first].to_vec())
    }

    fn get_suffix(&self, from: usize) -> StorageResult<Vec<Value>> {
        self.get_entries(from, self.first + self.log.len())
    }

    fn get_log_len(&self) -> StorageResult<usize> {
        Ok(self.log.len())
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.promise)
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.accepted)
    }

    fn get_decided_idx(&self) -> StorageResult<usize> {
        Ok(self.decided)
    }

    fn get_compacted_idx(&self) -> StorageResult<usize> {
        Ok(self.compacted)
    }

    fn get_snapshot(&self) -> StorageResult<Option<Values>> {
        Ok(self.snapshot.clone())
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(self.stop_sign.clone())
    }

    fn append_entry(&mut self, entry: Value) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::AppendEntry(entry)])
    }

    fn append_entries(&mut self, entries: Vec<Value>) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::AppendEntries(entries)])
    }

    fn append_on_prefix(&mut self, index: usize, entries: Vec<Value>) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::AppendOnPrefix(index, entries)])
    }

    fn trim(&mut self, index: usize) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::Trim(index)])
    }

    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetPromise(ballot)])
    }

    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetAcceptedRound(ballot)])
    }

    fn set_decided_idx(&mut self, index: usize) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetDecidedIndex(index)])
    }

    fn set_compacted_idx(&mut self, index: usize) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetCompactedIdx(index)])
    }

    fn set_snapshot(&mut self, snapshot: Option<Values>) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetSnapshot(snapshot)])
    }

    fn set_stopsign(&mut self, sign: Option<StopSign>) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetStopsign(sign)])
    }
}
