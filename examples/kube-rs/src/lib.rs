//! The application code under test. The tests are in `tests/shop.rs`.
use k8s_openapi::api::core::v1::ConfigMap;
use kube::{Api, Client, Error, api::PostParams};

/// Writes the colour into the settings, and retries after a conflict.
pub async fn paint(client: Client, color: &str) -> Result<ConfigMap, Error> {
    let settings: Api<ConfigMap> = Api::namespaced(client, "default");
    loop {
        let mut found = settings.get("settings").await?;
        found
            .data
            .get_or_insert_default()
            .insert("color".to_string(), color.to_string());
        match settings
            .replace("settings", &PostParams::default(), &found)
            .await
        {
            Err(Error::Api(status)) if status.is_conflict() => continue,
            end => return end,
        }
    }
}
