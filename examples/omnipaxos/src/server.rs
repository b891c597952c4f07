use crate::protocol::{emit, Files, Input, Output, Settings};
use crate::storage::{Disk, Value};
use crate::uses;
use omnipaxos::{ballot_leader_election::Ballot, messages::Message, util::LogEntry};
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use std::collections::HashSet;

const NEXT_TICK: Output = Output::SetTimer {
    timer: "tick",
    after_ms: 250,
};

/// Reports the library's log lines.
struct LogLines;

impl slog::Drain for LogLines {
    type Ok = ();
    type Err = slog::Never;

    fn log(&self, record: &slog::Record, _: &slog::OwnedKVList) -> Result<(), slog::Never> {
        let text = record.msg().to_string();
        emit(Output::Log { text });
        Ok(())
    }
}

pub struct Server {
    id: u64,
    paxos: OmniPaxos<Value, Disk>,
    /// The application's state.
    values: Vec<u64>,
    /// The log index up to which entries are applied.
    applied: usize,
    /// Proposals whose clients wait for a reply.
    pending: HashSet<u64>,
    last_won: Ballot,
}

impl Server {
    pub fn start(id: u64, settings: &Settings, files: &Files) -> Self {
        let cluster = ClusterConfig {
            configuration_id: 1,
            nodes: settings.ensemble.members.iter().map(|m| m.id).collect(),
            flexible_quorum: None,
        };
        let is_batching = uses("batches") && settings.variant & 1 != 0;
        let config = ServerConfig {
            pid: id,
            election_tick_timeout: 2,
            resend_message_tick_timeout: 4,
            flush_batch_tick_timeout: 1,
            batch_size: if is_batching { 2 } else { 1 },
            // The default capacity makes each start allocate megabytes.
            buffer_size: 16,
            custom_logger: Some(slog::Logger::root(LogLines, slog::o!())),
            ..Default::default()
        };
        let mut server = Server {
            id,
            paxos: cluster.build_for_server(config, Disk::load(files)).unwrap(),
            values: vec![],
            applied: 0,
            pending: HashSet::new(),
            last_won: Ballot::default(),
        };
        emit(NEXT_TICK);
        server.send();
        server.apply();
        server
    }

    pub fn step(&mut self, input: Input) {
        match input {
            Input::Propose { value } => {
                self.pending.insert(value);
                self.paxos.append(Value(value)).unwrap();
            }
            Input::Received { message } => {
                let message = serde_json::from_str(&message).unwrap();
                self.paxos.handle_incoming(message);
            }
            Input::TimerEnded => {
                self.paxos.tick();
                emit(NEXT_TICK);
            }
            Input::Disconnected { from } => self.paxos.reconnected(from),
            Input::Compact if uses("snapshots") => self.paxos.snapshot(None, true).unwrap(),
            // A leader cannot hand over its role, but the target can claim it.
            Input::Command { leader } if leader == self.id => self.paxos.try_become_leader(),
            Input::Compact | Input::Command { .. } => {}
        }
        self.send();
        self.report_leadership();
        self.apply();
    }

    fn send(&mut self) {
        let mut messages = vec![];
        self.paxos.take_outgoing_messages(&mut messages);
        for message in messages {
            emit(Output::Send {
                to: message.get_receiver(),
                message: serde_json::to_string(&message).unwrap(),
                text: describe(&message),
            });
        }
    }

    fn report_leadership(&mut self) {
        let ballot = self.paxos.get_promise();
        if self.paxos.get_current_leader() == Some((self.id, true)) && ballot != self.last_won {
            self.last_won = ballot;
            let epoch = format!("{}.{}", ballot.n, ballot.pid);
            emit(Output::Lead { epoch });
        }
    }

    fn apply(&mut self) {
        let entries = self.paxos.read_decided_suffix(self.applied);
        for entry in entries.unwrap_or_default() {
            match entry {
                LogEntry::Decided(Value(value)) => {
                    self.applied += 1;
                    self.values.push(value);
                    emit(Output::Deliver { value });
                    if self.pending.remove(&value) {
                        let values = self.values.clone();
                        emit(Output::Reply { id: value, values });
                    }
                }
                LogEntry::Snapshotted(prefix) => {
                    self.applied = prefix.trimmed_idx;
                    let values = prefix.snapshot.0;
                    self.values.clone_from(&values);
                    emit(Output::Restore { values });
                }
                other => panic!("unexpected entry in the decided log: {other:?}"),
            }
        }
    }
}

/// Summarizes a message for reports, as in "Decide ballot 1.3 decided 2".
fn describe(message: &Message<Value>) -> String {
    let json = match message {
        Message::SequencePaxos(paxos) => serde_json::json!(paxos.msg),
        Message::BLE(election) => serde_json::json!(election.msg),
    };
    let (kind, fields) = json.as_object().unwrap().iter().next().unwrap();
    let mut text = match message {
        Message::SequencePaxos(_) => kind.clone(),
        Message::BLE(_) => format!("Heartbeat{kind}"),
    };
    if let Some(ballot) = fields.get("n").or(fields.get("ballot")) {
        text += &format!(" ballot {}.{}", ballot["n"], ballot["pid"]);
    }
    for (label, path) in [
        ("accepted", "/accepted_idx"),
        ("decided", "/decided_idx"),
        ("snapshot", "/log_sync/decided_snapshot/Complete"),
        ("delta", "/log_sync/decided_snapshot/Delta"),
        ("suffix", "/log_sync/suffix"),
        ("entries", "/entries"),
    ] {
        if let Some(value) = fields.pointer(path) {
            text += &format!(" {label} {value}");
        }
    }
    text
}
