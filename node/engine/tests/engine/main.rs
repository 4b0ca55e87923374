//! What must always hold, tried on random histories.

mod allotments;
mod audit;
mod best_available;
mod codec;
mod forms;
mod generate;
mod generate_box_office;
mod handovers;
mod histories;
mod model;
mod model_act;
mod model_admissions;
mod model_best;
mod model_box_office;
mod model_market;
mod model_money;
mod model_over_time;
mod model_pricing;
mod model_refunds;
mod model_returns;
mod model_standing;
mod observe;
mod order_actions;
