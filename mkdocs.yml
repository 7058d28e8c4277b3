# The manual as a site; scripts/docs site builds it.
site_name: DemoFl
site_description: Federated learning and analytics with secure aggregation
site_dir: artifacts/site

theme:
  name: material
  # The reader's own fonts, so that the site loads nothing from other hosts. For the same reason, diagrams are SVG files.
  font: false
  features: [navigation.tabs, navigation.top, search.highlight]

plugins: [search]
hooks: [tools/docs/site_hooks.py]

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # GitHub's anchors, so that one link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }

nav:
  - Start:
      - Contents: README.md
      - start/install.md
      - start/quickstart.md
      - start/examples.md
      - start/tutorial-pytorch.md
      - start/tutorial-hospitals.md
      - start/tutorial-code.md
      - start/tutorial-study.md
      - start/tutorial-federation.md
  - Concepts:
      - concepts/how-it-works.md
      - concepts/choosing.md
      - concepts/threat-model.md
      - concepts/protection-levels.md
      - concepts/data-protection.md
      - concepts/comparison.md
      - concepts/glossary.md
  - Training:
      - guides/python.md
      - guides/csharp.md
      - guides/own-model.md
      - guides/flower.md
      - guides/experiments.md
      - guides/jobs.md
      - guides/averaging.md
      - guides/evaluation.md
      - guides/differential-privacy.md
      - guides/robust-aggregation.md
      - guides/compression.md
      - guides/trees.md
  - Studies:
      - guides/tables.md
      - guides/schemas.md
      - guides/projects.md
      - guides/kept-data.md
      - guides/plans.md
      - guides/expressions.md
      - guides/statistics.md
      - guides/regression.md
      - guides/survival.md
      - guides/validation.md
      - guides/sites.md
      - guides/r.md
      - guides/paper.md
  - Your own method:
      - start/tutorial-functions.md
      - guides/site-functions.md
      - guides/data-services.md
      - guides/methods.md
  - Ledger and market:
      - guides/ledger.md
      - guides/market.md
      - operate/market.md
  - Operate:
      - operate/data-owners.md
      - operate/consent.md
      - operate/hardware.md
      - operate/running-code.md
      - operate/server.md
      - operate/configuration.md
      - operate/membership.md
      - operate/high-availability.md
      - operate/without-a-server.md
      - operate/deployment.md
      - operate/overlays.md
      - operate/windows-and-macos.md
      - operate/monitoring.md
      - operate/chaos.md
      - operate/backup.md
      - operate/upgrading.md
      - operate/troubleshooting.md
  - Reference:
      - reference/cli.md
      - reference/job-keys.md
      - reference/policy-keys.md
      - reference/diagnostics.md
      - reference/metrics.md
      - reference/python-api.md
      - reference/csharp-api.md
      - reference/who-learns-what.md
      - reference/study-details.md
      - reference/training-details.md
      - reference/code-details.md
      - reference/operation-details.md
      - reference/admission.md
      - reference/protocol.md
      - reference/files.md
      - reference/benchmarks.md
      - reference/benchmark-tables.md
  - Develop:
      - develop/architecture.md
      - develop/invariants.md
      - develop/design.md
      - develop/rounds.md
      - develop/parties.md
      - develop/contributors.md
      - develop/consensus.md
      - develop/queue.md
      - develop/studies.md
      - develop/sites.md
      - develop/disclosure.md
      - develop/training-findings.md
      - develop/consent.md
      - develop/projects.md
      - develop/learning.md
      - develop/ledger-and-market.md
      - develop/operation.md
      - develop/formats.md
      - develop/records.md
      - develop/python.md
      - develop/trainers.md
      - develop/evaluation.md
      - develop/job-code.md
      - develop/site-functions.md
      - develop/extending.md
      - develop/testing.md
      - develop/releasing.md
