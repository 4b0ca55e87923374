//! Imports seating plans.
