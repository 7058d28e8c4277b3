# This folder is the chart, so that its templates can read the pods' definitions in base/, which the overlays use too.
apiVersion: v2
name: demofl
description: One participant of a DemoFl federation, from its kit. That is a server, a site or a node without data.
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.29.0-0"
