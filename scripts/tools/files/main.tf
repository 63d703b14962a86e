terraform {
  backend "kubernetes" {
    secret_suffix = "shop"
  }
}

resource "kubernetes_namespace_v1" "shop" {
  metadata { name = "shop" }
}

locals {
  namespace = kubernetes_namespace_v1.shop.id
}

resource "kubernetes_config_map_v1" "settings" {
  metadata {
    name      = "settings"
    namespace = local.namespace
  }
  data = { colour = "green" }
}

resource "kubernetes_deployment_v1" "web" {
  metadata {
    name      = "web"
    namespace = local.namespace
  }
  spec {
    replicas = 3
    selector { match_labels = { app = "web" } }
    template {
      metadata { labels = { app = "web" } }
      spec {
        container {
          name  = "web"
          image = "nginx:1.27"
        }
      }
    }
  }
}

resource "kubernetes_service_v1" "web" {
  metadata {
    name      = "web"
    namespace = local.namespace
  }
  spec {
    type     = "LoadBalancer"
    selector = { app = "web" }
    port { port = 80 }
  }
}

resource "kubernetes_stateful_set_v1" "cache" {
  metadata {
    name      = "cache"
    namespace = local.namespace
  }
  spec {
    service_name = "cache"
    replicas     = 2
    selector { match_labels = { app = "cache" } }
    template {
      metadata { labels = { app = "cache" } }
      spec {
        container {
          name  = "cache"
          image = "redis:7"
          volume_mount {
            name       = "data"
            mount_path = "/data"
          }
        }
      }
    }
    volume_claim_template {
      metadata { name = "data" }
      spec {
        access_modes       = ["ReadWriteOnce"]
        storage_class_name = "gp2"
        resources { requests = { storage = "1Gi" } }
      }
    }
  }
}

resource "kubernetes_job_v1" "migrate" {
  metadata {
    name      = "migrate"
    namespace = local.namespace
  }
  spec {
    template {
      metadata {}
      spec {
        restart_policy = "Never"
        container {
          name    = "migrate"
          image   = "busybox:1.36"
          command = ["echo", "done"]
        }
      }
    }
  }
  wait_for_completion = true
}

# This resource reads the server's OpenAPI, and uses server-side apply.
resource "kubernetes_manifest" "budget" {
  manifest = {
    apiVersion = "policy/v1"
    kind       = "PodDisruptionBudget"
    metadata   = { name = "web", namespace = "shop" }
    spec       = { minAvailable = 1, selector = { matchLabels = { app = "web" } } }
  }
  wait {
    fields = { "status.currentHealthy" = "3" }
  }
  depends_on = [kubernetes_deployment_v1.web]
}

output "address" {
  value = kubernetes_service_v1.web.status[0].load_balancer[0].ingress[0].hostname
}
