# The manual as a site; `make docs` builds it. The navigation comes from docs/README.md.
site_name: Rota
site_dir: .build/manual
strict: true
# Links then also work when the pages are opened as files.
use_directory_urls: false
hooks: [packaging/manual_hooks.py]
validation: {omitted_files: warn, absolute_links: warn, unrecognized_links: warn, anchors: warn}
extra: {generator: false}
extra_css: [style.css]
theme:
  name: material
  font: false
  logo: mark.svg
  favicon: mark.svg
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: white
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: black
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
plugins:
  - search:
      separator: '[\s\-,:!?=\[\]()"`/]+|\.(?!\d)'
      # With the default weight, any title with "job" or "run" beats a section that has all the words.
      fields: {title: {boost: 5}}
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences: {relaxed_headers: true}
  # These are the anchors that GitHub makes.
  - toc: {permalink: true, toc_depth: 3, slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}}
