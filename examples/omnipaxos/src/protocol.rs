//! The requests and outputs that this adapter uses.

use serde::{Deserialize, Serialize};
use std::{cell::RefCell, collections::HashMap};

pub type Files = HashMap<String, String>;

#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "lowercase")]
pub enum Request {
    Parts,
    Start {
        server: u64,
        settings: Settings,
        recovered: Recovered,
    },
    Step {
        server: u64,
        input: Input,
    },
}

#[derive(Deserialize)]
pub struct Settings {
    pub ensemble: Ensemble,
    pub variant: u64,
}

#[derive(Deserialize)]
pub struct Ensemble {
    pub members: Vec<Member>,
}

#[derive(Deserialize)]
pub struct Member {
    pub id: u64,
}

#[derive(Deserialize)]
pub struct Recovered {
    pub files: Files,
}

#[derive(Deserialize)]
#[serde(tag = "_tag")]
pub enum Input {
    Propose { value: u64 },
    Received { message: String },
    TimerEnded,
    Compact,
    Disconnected { from: u64 },
    Command { leader: u64 },
}

#[derive(Serialize)]
#[serde(tag = "_tag", rename_all_fields = "camelCase")]
pub enum Output {
    Send {
        to: u64,
        message: String,
        text: String,
    },
    SetTimer {
        timer: &'static str,
        after_ms: u64,
    },
    Write {
        file: &'static str,
        data: String,
    },
    Sync,
    Lead {
        epoch: String,
    },
    Deliver {
        value: u64,
    },
    Restore {
        values: Vec<u64>,
    },
    Reply {
        id: u64,
        values: Vec<u64>,
    },
    Fail {
        why: String,
    },
    Log {
        text: String,
    },
}

thread_local! {
    // One call runs at a time, so the servers, their storage and the panic hook share this list.
    static OUTPUTS: RefCell<Vec<Output>> = RefCell::default();
}

pub fn emit(output: Output) {
    OUTPUTS.with_borrow_mut(|outputs| outputs.push(output));
}

pub fn take_outputs() -> Vec<Output> {
    OUTPUTS.take()
}
