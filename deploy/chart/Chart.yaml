apiVersion: v2
name: shikiri
description: A kube-scheduler extender for GPU quota, tenant isolation and bin packing
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.34.0-0"
keywords: [gpu, scheduler, quota, mig, multi-tenancy]
