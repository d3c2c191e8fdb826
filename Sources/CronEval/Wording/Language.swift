// The languages of schedule descriptions.

/// A language, by its code in ISO 639-1.
package enum Language: String, CaseIterable, Sendable {
    case english = "en"
    case chinese = "zh"

    var phrases: Phrases {
        switch self {
        case .english: .english
        case .chinese: .chinese
        }
    }
}

extension Phrases {
    static let chinese = Self(
        putsLargestFirst: true,
        months: (1...12).map { "\($0)月" },
        weekdays: "日一二三四五六".map { "周\($0)" },
        ordinals: "一二三四五".map { "第\($0)个" },
        day: Unit(one: "天", many: "天", position: "日"),
        week: Unit(one: "周", many: "周"),
        month: Unit(one: "个月", many: "个月"),
        hour: Unit(one: "小时", many: "小时", position: "点"),
        minute: Unit(one: "分钟", many: "分钟", position: "分"),
        second: Unit(one: "秒", many: "秒"),
        millisecond: Unit(one: "毫秒", many: "毫秒"),
        elapsedDay: "24 小时",
        every: "每{0}",
        counted: "{0}{1}",
        numbered: "{1}{0}",
        through: "{0}至{1}",
        separator: "、",
        last: "{0}和{1}",
        scheduleSeparator: "；",
        at: "{0}",
        minutesOfHours: "{1}的{0}",
        everyHour: "每小时",
        within: "{0}",
        everyDay: "每天",
        on: "{0}",
        bothDays: "{0}且为{1}",
        eitherDay: "{0}以及{1}",
        ofMonths: "{1}{0}",
        theMonth: "每月",
        nearestWeekday: "离{0}最近的工作日",
        lastDay: "最后一天",
        dayBeforeLast: "倒数第二天",
        daysBeforeLast: "最后一天之前{0}",
        ordinalWeekday: "{0}{1}",
        lastWeekday: "最后一个{0}",
        never: "永不：{0}",
        once: "仅在 {0} 一次",
        inZone: "{0}，{1}",
        allowedDays: "{0}，仅限日历允许的日期",
        movedToNext: "{0}，顺延至日历允许的下一天",
        movedToPrevious: "{0}，提前至日历允许的上一天",
        fromDay: "{0}，自 {1} 起",
        throughDay: "{0}，至 {1} 止",
        cooledDown: "{0}，距上次结束至少{1}",
        delayed: "{0}，因随机延迟推后{1}",
        forward: "{0}，{1} 的时钟从 {2} 拨快到 {3}",
        back: "{0}，{1} 的时钟从 {2} 拨回到 {3}",
        skippedAndCaughtUp: "{0}：{1} 不存在，改在 {2} 运行",
        skipped: "{0}：{1} 不存在，该次不运行",
        repeatedFirst: "{0}：{1} 出现两次，在第一次运行",
        repeatedLast: "{0}：{1} 出现两次，在第二次运行",
        repeatedBoth: "{0}：{1} 出现两次，两次都运行",
        andMore: "{0} 及另外 {1} 个时刻"
    )
}
