apiVersion: v2
name: rota
description: Cron for a fleet, which starts each run once
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.30.0-0"
