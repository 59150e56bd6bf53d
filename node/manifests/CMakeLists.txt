# Kubernetes manifests: text in, a project out (README.md).
shoal_library(manifests EXTERN json COLD DEPENDS shoal::compose)
