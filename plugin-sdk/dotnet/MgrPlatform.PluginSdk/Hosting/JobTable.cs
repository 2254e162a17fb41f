using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The methods of a module that are steps and clean-ups of jobs. The host validates names and results.</summary>
internal sealed class JobTable
{
    private static readonly AsyncLocal<StoredJson?> States = new();

    private readonly Dictionary<string, (MethodCall Step, MethodCall? Cleanup)> _calls = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];

    public JobTable(Type type, DeclarationErrors errors)
    {
        foreach (var method in type.GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<JobAttribute>() is { } job)
            {
                errors.Collect(() => Add(type, method, job));
            }
        }
    }

    /// <summary>Lets a <see cref="JobStep"/> copy its state at once, because the module may change the object afterwards.</summary>
    public static StoredJson? CurrentStates => States.Value;

    public JsonNode Declarations() => _declarations.DeepClone();

    public async Task<JsonObject> RunAsync(MgrModule module, JsonElement parameters, CancellationToken cancellationToken)
    {
        var (states, jobs) = (module.Host.StoredJson, module.Host.Jobs);
        States.Value = states;
        var id = Replies.Integer(parameters, "step_id");
        var job = new Job(parameters.GetProperty("job"), states)
        {
            Cancelled = jobs.Cancellations.Begin(id),
            Report = (progress, message) => jobs.ReportProgress(id, progress, message),
        };
        try
        {
            if (!_calls.TryGetValue(job.Name, out var calls))
            {
                throw new ModuleCallException(-ErrorCode.NotFound, $"the module has no job '{job.Name}'");
            }

            var call = parameters.GetProperty("cleanup").GetBoolean() ? calls.Cleanup : calls.Step;
            var result = call is null ? null : await call.InvokeAsync(module, null, [], job, cancellationToken).ConfigureAwait(false);
            return result is JobStep step ? step.ToJson(states) : [];
        }
        finally
        {
            jobs.Cancellations.End(id);
        }
    }

    private static MethodCall CallOf(MethodInfo method)
    {
        var call = new MethodCall(method, typeof(Job));
        call.RequireAwaitable();
        return call.Arguments.All(static argument => argument.IsInjected)
            ? call
            : throw call.Invalid("belongs to a job, so its only parameters can be a Job and a CancellationToken.");
    }

    private void Add(Type type, MethodInfo method, JobAttribute job)
    {
        var name = job.Name ?? SnakeCase.OfMethod(method.Name);
        var step = CallOf(method);
        MethodCall? cleanup = null;
        if (job.Cleanup is not null)
        {
            cleanup = CallOf(type.GetMethod(job.Cleanup, MethodCall.AllMethods)
                ?? throw step.Invalid($"has the Cleanup '{job.Cleanup}', which is not a method of the module."));
        }

        _calls[name] = (step, cleanup);
        int? concurrency = job.Concurrency == 0 ? null : job.Concurrency;
        _declarations.Add((JsonNode)new JsonObject { ["name"] = name, ["desc"] = job.Description, ["concurrency"] = concurrency });
    }
}
