# Kubernetes manifests: text in, a project out (README.md).
shoal_library(manifests COLD DEPENDS shoal::compose)
