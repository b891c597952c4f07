//! Each step creates a node, and waits until a watch reports it. An ephemeral node shows that the session goes on.
use std::time::Duration;
use zookeeper_client::{Acls, Client, CreateMode, Error, EventType};

type Result<Value> = std::result::Result<Value, Error>;

/// Repeats a request whose connection is lost. `Custom` has an error of the socket.
macro_rules! answer {
    ($request:expr) => {
        loop {
            match $request.await {
                Err(Error::ConnectionLoss | Error::Custom(_)) => {
                    tokio::time::sleep(Duration::from_millis(100)).await
                }
                answer => break answer,
            }
        }
    };
}

async fn create(client: &Client, path: &str, mode: CreateMode) -> Result<()> {
    match answer!(client.create(path, b"", &mode.with_acls(Acls::anyone_all()))) {
        // An earlier attempt has created it, and its answer was lost.
        Ok(_) | Err(Error::NodeExists) => Ok(()),
        Err(error) => Err(error),
    }
}

async fn work(client: &Client) -> Result<()> {
    create(client, "/steps", CreateMode::Persistent).await?;
    create(client, "/session", CreateMode::Ephemeral).await?;
    for step in std::io::stdin().lines().map_while(|line| line.ok()) {
        let path = format!("/steps/{step}");
        let (_, watch) = answer!(client.check_and_watch_stat(&path))?;
        create(client, &path, CreateMode::Persistent).await?;
        assert_eq!(watch.changed().await.event_type, EventType::NodeCreated);
        assert!(
            answer!(client.check_stat("/session"))?.is_some(),
            "the session has ended"
        );
        println!("done {step}");
    }
    Ok(())
}

async fn check(client: &Client, steps: u32) -> Result<()> {
    for step in 1..=steps {
        assert!(
            client
                .check_stat(&format!("/steps/{step}"))
                .await?
                .is_some(),
            "step {step} is missing"
        );
    }
    // The worker has no time to close its session, so that it expires.
    let (found, watch) = client.check_and_watch_stat("/session").await?;
    if found.is_some() {
        assert_eq!(watch.changed().await.event_type, EventType::NodeDeleted);
    }
    Ok(())
}

#[tokio::main]
async fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let client = Client::connect(&arguments[1]).await?;
    match arguments[2].as_str() {
        "work" => work(&client).await,
        _ => check(&client, arguments[3].parse().expect("the number of steps")).await,
    }
}
