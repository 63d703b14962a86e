//! Clusters for tests: each is a fork of one that all tests share.
use http::Request;
use kube::{
    Client, Config,
    config::{KubeConfigOptions, Kubeconfig},
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;
use std::{mem::take, sync::Mutex};

mod server;

/// One test's cluster, which is released when this value is dropped.
pub struct Cluster {
    pub client: Client,
    id: String,
}

/// Dropped forks that still have to be deleted, because `drop` cannot await a request.
static ENDED: Mutex<Vec<String>> = Mutex::new(Vec::new());

impl Drop for Cluster {
    fn drop(&mut self) {
        if let Ok(mut ended) = ENDED.lock() {
            ended.push(take(&mut self.id));
        }
    }
}

#[derive(Deserialize)]
struct Fork {
    id: String,
    kubeconfig: String,
}

impl Cluster {
    /// Creates a fork, in about a millisecond. The first test starts mockube.
    pub async fn new() -> Cluster {
        let origin = client_of(server::kubeconfig()).await;
        let ended = ENDED
            .lock()
            .map(|mut ended| take(&mut *ended))
            .unwrap_or_default();
        for id in ended {
            ask::<Value>(&origin, "DELETE", &format!("forks?id={id}"), "").await;
        }
        let fork: Fork = ask(&origin, "POST", "forks?idle=24h", "").await;
        Cluster {
            client: client_of(&fork.kubeconfig).await,
            id: fork.id,
        }
    }

    /// Creates objects, or changes them to what the manifests say. A misspelt field is an error, and then nothing is applied.
    pub async fn apply(&self, manifests: &str) {
        ask::<Value>(&self.client, "POST", "load", manifests).await;
    }

    /// Waits until an object is ready, available, complete, failed, running, bound, created or condition=TYPE, and returns it: `wait("deployment/shop", "ready")`.
    pub async fn wait<K: DeserializeOwned>(&self, object: &str, until: &str) -> K {
        ask(
            &self.client,
            "POST",
            &format!("wait?object={object}&for={until}"),
            "",
        )
        .await
    }

    /// Injects a fault: `fault("verb=update&resource=configmaps&error=409&times=2")`.
    pub async fn fault(&self, options: &str) {
        ask::<Value>(&self.client, "POST", &format!("faults?{options}"), "").await;
    }

    /// The requests of clients so far, as audit events: `requests("verb=update&resource=configmaps")`.
    pub async fn requests(&self, selection: &str) -> Vec<Value> {
        let list: Value = ask(
            &self.client,
            "GET",
            &format!("requests/recorded?{selection}"),
            "",
        )
        .await;
        list["items"].as_array().cloned().unwrap_or_default()
    }
}

/// Calls mockube's control API. An error fails the test with the cluster's message.
async fn ask<T: DeserializeOwned>(client: &Client, method: &str, route: &str, body: &str) -> T {
    let request = Request::builder()
        .method(method)
        .uri(format!("/mockube/{route}"))
        .header("content-type", "application/yaml")
        .body(body.as_bytes().to_vec())
        .expect("a request");
    client
        .request(request)
        .await
        .unwrap_or_else(|error| panic!("{error}"))
}

async fn client_of(kubeconfig: &str) -> Client {
    let kubeconfig = Kubeconfig::from_yaml(kubeconfig).expect("a kubeconfig");
    let config = Config::from_custom_kubeconfig(kubeconfig, &KubeConfigOptions::default())
        .await
        .expect("a config");
    Client::try_from(config).expect("a client")
}
