using System.Globalization;
using System.Text.Json;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The state of a simulated job.</summary>
/// <param name="Serial">Differs for each start in a simulation. It is also the job's title, which no step changes.</param>
/// <param name="Count">The steps that the job believes it has made.</param>
internal readonly record struct JobState(int Serial, int Count)
{
    public static JobState Parse(JsonElement state) => new(state[0].GetInt32(), state[1].GetInt32());

    public static int SerialOf(JobRecord job) => int.Parse(job.Title, CultureInfo.InvariantCulture);

    public JsonElement ToJson() => JsonElement.Parse($"[{Serial},{Count}]");
}
