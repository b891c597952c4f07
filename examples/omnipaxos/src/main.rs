//! An adapter for the crate omnipaxos, as a subject with the part "log" (docs/replicated-logs.md).
//! This file talks to zoocheck, and server.rs uses the library.
//!
//!     sh node_modules/zoocheck/examples/omnipaxos/build.sh
//!     npx zoocheck campaign --subject omnipaxos
//!
//! WITHOUT in the environment turns off a comma-separated list of `FEATURES`, so that a frequent
//! bug does not hide the others.

mod protocol;
mod server;
mod storage;

use protocol::{emit, take_outputs, Output, Request};
use serde_json::json;
use server::Server;
use std::{collections::HashMap, env, error::Error, io, panic, sync::LazyLock};

const FEATURES: [&str; 3] = ["snapshots", "batches", "transfers"];
static WITHOUT: LazyLock<String> = LazyLock::new(|| env::var("WITHOUT").unwrap_or_default());

fn uses(feature: &str) -> bool {
    !WITHOUT.split(',').any(|name| name == feature)
}

fn outputs_of(call: impl FnOnce()) -> serde_json::Value {
    // The panic hook reports the error.
    let _ = panic::catch_unwind(panic::AssertUnwindSafe(call));
    json!({ "outputs": take_outputs() })
}

fn main() -> Result<(), Box<dyn Error>> {
    if !WITHOUT
        .split_terminator(',')
        .all(|name| FEATURES.contains(&name))
    {
        return Err(format!("WITHOUT accepts only {}", FEATURES.join(",")).into());
    }
    // A panic would end a real server, so it becomes the output Fail.
    panic::set_hook(Box::new(|info| {
        emit(Output::Fail {
            why: info.to_string(),
        })
    }));
    let mut servers = HashMap::new();
    for line in io::stdin().lines() {
        let answer = match serde_json::from_str(&line?)? {
            Request::Parts => json!({
                "parts": ["log"],
                "keepsState": true,
                "needsOrderedLinks": true,
                "deliversOnce": true,
                "supportsTransfers": uses("transfers"),
            }),
            Request::Start {
                server,
                settings,
                recovered,
            } => outputs_of(|| {
                servers.insert(server, Server::start(server, &settings, &recovered.files));
            }),
            Request::Step { server, input } => {
                outputs_of(|| servers.get_mut(&server).unwrap().step(input))
            }
        };
        println!("{answer}");
    }
    Ok(())
}
