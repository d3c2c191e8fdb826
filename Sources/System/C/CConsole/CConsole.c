// The console's files, built into the program. A test compares this list with the folder.

#include "CConsole.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

typedef const unsigned char text[];

static const struct {
    const char *path;
    const unsigned char *text;
} files[] = {
    {"chinese/help.js", (text){
#embed "../../../../console/chinese/help.js" suffix(, 0)
    }},
    {"chinese/reasons.js", (text){
#embed "../../../../console/chinese/reasons.js" suffix(, 0)
    }},
    {"chinese/texts.js", (text){
#embed "../../../../console/chinese/texts.js" suffix(, 0)
    }},
    {"core/api.js", (text){
#embed "../../../../console/core/api.js" suffix(, 0)
    }},
    {"core/dom.js", (text){
#embed "../../../../console/core/dom.js" suffix(, 0)
    }},
    {"core/feed.js", (text){
#embed "../../../../console/core/feed.js" suffix(, 0)
    }},
    {"core/filter.js", (text){
#embed "../../../../console/core/filter.js" suffix(, 0)
    }},
    {"core/live.js", (text){
#embed "../../../../console/core/live.js" suffix(, 0)
    }},
    {"core/pages.js", (text){
#embed "../../../../console/core/pages.js" suffix(, 0)
    }},
    {"core/place.js", (text){
#embed "../../../../console/core/place.js" suffix(, 0)
    }},
    {"core/reasons.js", (text){
#embed "../../../../console/core/reasons.js" suffix(, 0)
    }},
    {"core/repeats.js", (text){
#embed "../../../../console/core/repeats.js" suffix(, 0)
    }},
    {"core/texts.js", (text){
#embed "../../../../console/core/texts.js" suffix(, 0)
    }},
    {"core/time.js", (text){
#embed "../../../../console/core/time.js" suffix(, 0)
    }},
    {"editor/audience.js", (text){
#embed "../../../../console/editor/audience.js" suffix(, 0)
    }},
    {"editor/described-objects.js", (text){
#embed "../../../../console/editor/described-objects.js" suffix(, 0)
    }},
    {"editor/described.js", (text){
#embed "../../../../console/editor/described.js" suffix(, 0)
    }},
    {"editor/draft.js", (text){
#embed "../../../../console/editor/draft.js" suffix(, 0)
    }},
    {"editor/fields.js", (text){
#embed "../../../../console/editor/fields.js" suffix(, 0)
    }},
    {"editor/form.js", (text){
#embed "../../../../console/editor/form.js" suffix(, 0)
    }},
    {"editor/layout.js", (text){
#embed "../../../../console/editor/layout.js" suffix(, 0)
    }},
    {"editor/names.js", (text){
#embed "../../../../console/editor/names.js" suffix(, 0)
    }},
    {"editor/object-editor.js", (text){
#embed "../../../../console/editor/object-editor.js" suffix(, 0)
    }},
    {"editor/object-layout.js", (text){
#embed "../../../../console/editor/object-layout.js" suffix(, 0)
    }},
    {"editor/preview.js", (text){
#embed "../../../../console/editor/preview.js" suffix(, 0)
    }},
    {"editor/saving.js", (text){
#embed "../../../../console/editor/saving.js" suffix(, 0)
    }},
    {"editor/spec.js", (text){
#embed "../../../../console/editor/spec.js" suffix(, 0)
    }},
    {"editor/typing.js", (text){
#embed "../../../../console/editor/typing.js" suffix(, 0)
    }},
    {"logic/agenda.js", (text){
#embed "../../../../console/logic/agenda.js" suffix(, 0)
    }},
    {"logic/alerting.js", (text){
#embed "../../../../console/logic/alerting.js" suffix(, 0)
    }},
    {"logic/fleet.js", (text){
#embed "../../../../console/logic/fleet.js" suffix(, 0)
    }},
    {"logic/graph.js", (text){
#embed "../../../../console/logic/graph.js" suffix(, 0)
    }},
    {"logic/highlight.js", (text){
#embed "../../../../console/logic/highlight.js" suffix(, 0)
    }},
    {"logic/history.js", (text){
#embed "../../../../console/logic/history.js" suffix(, 0)
    }},
    {"logic/shards.js", (text){
#embed "../../../../console/logic/shards.js" suffix(, 0)
    }},
    {"logic/troubles.js", (text){
#embed "../../../../console/logic/troubles.js" suffix(, 0)
    }},
    {"parts/actions.js", (text){
#embed "../../../../console/parts/actions.js" suffix(, 0)
    }},
    {"parts/audience.js", (text){
#embed "../../../../console/parts/audience.js" suffix(, 0)
    }},
    {"parts/backfills.js", (text){
#embed "../../../../console/parts/backfills.js" suffix(, 0)
    }},
    {"parts/chain-charts.js", (text){
#embed "../../../../console/parts/chain-charts.js" suffix(, 0)
    }},
    {"parts/chain.js", (text){
#embed "../../../../console/parts/chain.js" suffix(, 0)
    }},
    {"parts/channel-errors.js", (text){
#embed "../../../../console/parts/channel-errors.js" suffix(, 0)
    }},
    {"parts/comparison.js", (text){
#embed "../../../../console/parts/comparison.js" suffix(, 0)
    }},
    {"parts/definition.js", (text){
#embed "../../../../console/parts/definition.js" suffix(, 0)
    }},
    {"parts/durations.js", (text){
#embed "../../../../console/parts/durations.js" suffix(, 0)
    }},
    {"parts/elements.js", (text){
#embed "../../../../console/parts/elements.js" suffix(, 0)
    }},
    {"parts/first-job.js", (text){
#embed "../../../../console/parts/first-job.js" suffix(, 0)
    }},
    {"parts/history.js", (text){
#embed "../../../../console/parts/history.js" suffix(, 0)
    }},
    {"parts/inbox.js", (text){
#embed "../../../../console/parts/inbox.js" suffix(, 0)
    }},
    {"parts/job-problems.js", (text){
#embed "../../../../console/parts/job-problems.js" suffix(, 0)
    }},
    {"parts/load.js", (text){
#embed "../../../../console/parts/load.js" suffix(, 0)
    }},
    {"parts/log-text.js", (text){
#embed "../../../../console/parts/log-text.js" suffix(, 0)
    }},
    {"parts/log-window.js", (text){
#embed "../../../../console/parts/log-window.js" suffix(, 0)
    }},
    {"parts/log.js", (text){
#embed "../../../../console/parts/log.js" suffix(, 0)
    }},
    {"parts/messages.js", (text){
#embed "../../../../console/parts/messages.js" suffix(, 0)
    }},
    {"parts/objects.js", (text){
#embed "../../../../console/parts/objects.js" suffix(, 0)
    }},
    {"parts/overlays.js", (text){
#embed "../../../../console/parts/overlays.js" suffix(, 0)
    }},
    {"parts/run-cards.js", (text){
#embed "../../../../console/parts/run-cards.js" suffix(, 0)
    }},
    {"parts/states.js", (text){
#embed "../../../../console/parts/states.js" suffix(, 0)
    }},
    {"parts/steering.js", (text){
#embed "../../../../console/parts/steering.js" suffix(, 0)
    }},
    {"parts/steps.js", (text){
#embed "../../../../console/parts/steps.js" suffix(, 0)
    }},
    {"parts/tail.js", (text){
#embed "../../../../console/parts/tail.js" suffix(, 0)
    }},
    {"parts/timeline.js", (text){
#embed "../../../../console/parts/timeline.js" suffix(, 0)
    }},
    {"style/base.css", (text){
#embed "../../../../console/style/base.css" suffix(, 0)
    }},
    {"style/charts.css", (text){
#embed "../../../../console/style/charts.css" suffix(, 0)
    }},
    {"style/mark.svg", (text){
#embed "../../../../console/style/mark.svg" suffix(, 0)
    }},
    {"style/parts.css", (text){
#embed "../../../../console/style/parts.css" suffix(, 0)
    }},
    {"style/views.css", (text){
#embed "../../../../console/style/views.css" suffix(, 0)
    }},
    {"views/access.js", (text){
#embed "../../../../console/views/access.js" suffix(, 0)
    }},
    {"views/account.js", (text){
#embed "../../../../console/views/account.js" suffix(, 0)
    }},
    {"views/audit.js", (text){
#embed "../../../../console/views/audit.js" suffix(, 0)
    }},
    {"views/calendars.js", (text){
#embed "../../../../console/views/calendars.js" suffix(, 0)
    }},
    {"views/chain.js", (text){
#embed "../../../../console/views/chain.js" suffix(, 0)
    }},
    {"views/channels.js", (text){
#embed "../../../../console/views/channels.js" suffix(, 0)
    }},
    {"views/checks.js", (text){
#embed "../../../../console/views/checks.js" suffix(, 0)
    }},
    {"views/deliveries.js", (text){
#embed "../../../../console/views/deliveries.js" suffix(, 0)
    }},
    {"views/edit.js", (text){
#embed "../../../../console/views/edit.js" suffix(, 0)
    }},
    {"views/find.js", (text){
#embed "../../../../console/views/find.js" suffix(, 0)
    }},
    {"views/import.js", (text){
#embed "../../../../console/views/import.js" suffix(, 0)
    }},
    {"views/incident.js", (text){
#embed "../../../../console/views/incident.js" suffix(, 0)
    }},
    {"views/job.js", (text){
#embed "../../../../console/views/job.js" suffix(, 0)
    }},
    {"views/jobs.js", (text){
#embed "../../../../console/views/jobs.js" suffix(, 0)
    }},
    {"views/main.js", (text){
#embed "../../../../console/views/main.js" suffix(, 0)
    }},
    {"views/menu.js", (text){
#embed "../../../../console/views/menu.js" suffix(, 0)
    }},
    {"views/messages.js", (text){
#embed "../../../../console/views/messages.js" suffix(, 0)
    }},
    {"views/nodes.js", (text){
#embed "../../../../console/views/nodes.js" suffix(, 0)
    }},
    {"views/overview.js", (text){
#embed "../../../../console/views/overview.js" suffix(, 0)
    }},
    {"views/policies.js", (text){
#embed "../../../../console/views/policies.js" suffix(, 0)
    }},
    {"views/pools.js", (text){
#embed "../../../../console/views/pools.js" suffix(, 0)
    }},
    {"views/run.js", (text){
#embed "../../../../console/views/run.js" suffix(, 0)
    }},
    {"views/runs.js", (text){
#embed "../../../../console/views/runs.js" suffix(, 0)
    }},
    {"views/schedule.js", (text){
#embed "../../../../console/views/schedule.js" suffix(, 0)
    }},
    {"views/secrets.js", (text){
#embed "../../../../console/views/secrets.js" suffix(, 0)
    }},
    {"views/templates.js", (text){
#embed "../../../../console/views/templates.js" suffix(, 0)
    }},
    {"views/tenants.js", (text){
#embed "../../../../console/views/tenants.js" suffix(, 0)
    }},
    {"views/timers.js", (text){
#embed "../../../../console/views/timers.js" suffix(, 0)
    }},
    {"views/why.js", (text){
#embed "../../../../console/views/why.js" suffix(, 0)
    }},
    {"views/window.js", (text){
#embed "../../../../console/views/window.js" suffix(, 0)
    }},
    {"views/workers.js", (text){
#embed "../../../../console/views/workers.js" suffix(, 0)
    }},
};

long cconsole_count(void) { return sizeof files / sizeof files[0]; }
const char *cconsole_path(long index) { return files[index].path; }
const unsigned char *cconsole_text(long index) { return files[index].text; }
