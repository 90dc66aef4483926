/*
 * Linked into the NativeAOT agent in place of the runtime's function, which raises the soft limit of open files before any C# runs.
 * The agent's programs must get the limit that it was started with, so it raises its own later (AgentLimits.cs).
 */
#include <stdbool.h>

bool minipal_increase_descriptor_limit(void)
{
    return true;
}
