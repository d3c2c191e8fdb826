// What a runner of release 0.2.0 could not read.

internal import Manifests
internal import Messages
internal import Runner
internal import Vocabulary

extension JobSpec {
    var needsVersion3: Bool {
        hasJSONNames || !brought.isEmpty || !secrets.storedNames.isEmpty || timers != nil
            || hasFallbacks || hasBoundsOrCooldown || hasLaterPatterns || flow.isSerial
            || hasContainer || pod != nil
    }
}

extension Delivery {
    var needsVersion3: Bool {
        !secrets.values.isEmpty || channel.needsRelease3 || message.alert?.isOfRun == true
    }
}
