# Thin on purpose: what a target does stands in hack/, and each script can be run by itself.
.DEFAULT_GOAL := help
.PHONY: help local worker sweep demo demo-down check test test-all build java-client images push release e2e audit bench crd docs format lint setup clean

help: ## lists the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-11s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

local: ## runs five agents as processes, with the live page and a prompt; needs no Kubernetes
	@hack/local

worker: ## runs the README's worker, or FILE=, on a local cluster
	@hack/example worker "$(FILE)"

sweep: ## runs the README's sweep, or FILE=, beside `make worker`
	@hack/example sweep "$(FILE)"

demo: ## starts a Kubernetes with five pods, and shows a roll-out and a rollback; TOUR=no skips that
	@hack/demo up

demo-down: ## removes what `make demo` started
	@hack/demo down

check: ## runs the linters and unit tests
	@hack/test check

test: ## runs the unit tests, and the stages on real agents; or LANES="unit chart", or LANES=ci for all
	@hack/test $(if $(STRICT),--strict) $(LANES)

test-all: ## runs every lane, with the tests tagged long, random seeds and the newest Kubernetes
	@hack/test --long $(if $(STRICT),--strict) $(LANES)

e2e: ## runs only the end-to-end tests
	@hack/test e2e

build: ## builds the jars and the kubectl plugin, without tests
	@hack/build

java-client: ## installs the Java client, with sources and Javadoc, in your local Maven repository
	@hack/java-client

images: build ## builds target/images/*.tar with Docker, or else with buildah
	@hack/images

push: ## builds the images for RINGRIFT_PLATFORM, and pushes them to RINGRIFT_REGISTRY
	@hack/push

release: ## builds all release files into dist/
	@hack/release

bench: images ## measures the memory and startup time of the agent and operator images
	@bench/run

crd: ## regenerates crds/ and the chart's copy from the operator's types
	@hack/crd

docs: ## regenerates the REST and Python references
	@hack/docs

format: ## formats the Java sources
	@hack/build format

audit: ## checks the libraries, and the images' Java and base, for updates and vulnerabilities
	@hack/audit

lint: ## checks the format, and runs Error Prone and ShellCheck; make check runs the other linters too
	@hack/lint

setup: ## installs or builds what the tests need on this machine
	@hack/setup

clean: ## removes what was built here; caches under ~/.cache stay
	@rm -rf target */target clients/java/target samples/*/target
