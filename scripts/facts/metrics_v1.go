//go:build kubernetes1.37

package main

import metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"

func init() { schemes = append(schemes, metricsv1.AddToScheme) }
