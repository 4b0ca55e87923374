"""Scratch builds of the simulation, which measure its reach: coverage, mutants and planted bugs."""
