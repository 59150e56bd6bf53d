# Kubernetes manifests: text in, a project out (README.md).
shoal_library(manifests TOGETHER COLD DEPENDS shoal::compose)
