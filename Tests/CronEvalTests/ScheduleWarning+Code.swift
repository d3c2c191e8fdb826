// The names of warnings in the tables of cases.

import CronEval

extension ScheduleWarning {
    var code: String {
        switch self {
        case .stepExceedsField: "stepExceedsField"
        case .starStepDay: "starStepDay"
        case .neverFires: "neverFires"
        case .skipsMonths: "skipsMonths"
        }
    }
}
