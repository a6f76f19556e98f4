# Thin on purpose: what a target does stands in hack/, and each script can be run by itself.
.DEFAULT_GOAL := help
.PHONY: help local worker sweep demo demo-down check test test-all build images push release e2e audit bench crd docs format lint setup clean

help: ## this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

local: ## five agents as processes, with the live page and a prompt; needs no Kubernetes
	@hack/local

worker: ## runs the README's worker, or FILE=, on a local cluster
	@hack/example worker "$(FILE)"

sweep: ## runs the README's sweep, or FILE=, beside `make worker`
	@hack/example sweep "$(FILE)"

demo: ## starts a Kubernetes with five pods, and shows a roll-out and a rollback; TOUR=no skips that
	@hack/demo up

demo-down: ## ends what `make demo` started
	@hack/demo down

check: ## the linters and unit tests; for anybody
	@hack/test check

test: ## unit tests and the main job on real agents, in minutes; or LANES="unit chart", or LANES=ci for all
	@hack/test $(if $(STRICT),--strict) $(LANES)

test-all: ## every lane, with the tests tagged long, random seeds and the newest Kubernetes
	@hack/test --long $(if $(STRICT),--strict) $(LANES)

e2e: ## the end-to-end tests alone
	@hack/test e2e

build: ## the jars and the kubectl plugin, without tests
	@hack/build

images: build ## target/images/*.tar, with docker where it runs, else with buildah
	@hack/images

push: ## builds the images for RINGRIFT_PLATFORM, and pushes them to RINGRIFT_REGISTRY
	@hack/push

release: ## all that a version consists of, into dist/
	@hack/release

bench: images ## memory and time to ready of agent and operator as their images run them
	@bench/run

crd: ## regenerates crds/ and the chart's copy from the operator's types
	@hack/crd

docs: ## regenerates the REST and Python references
	@hack/docs

format: ## formats the Java sources
	@hack/build format

audit: ## libraries with newer versions or known faults
	@hack/audit

lint: ## format, Error Prone and ShellCheck; make check runs the other linters too
	@hack/lint

setup: ## installs or builds what the tests need on this machine
	@hack/setup

clean: ## removes what was built here; caches under ~/.cache stay
	@rm -rf target */target clients/java/target
