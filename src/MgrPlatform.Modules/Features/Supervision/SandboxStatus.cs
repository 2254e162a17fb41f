using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>What <c>module info</c> reports about the sandbox of the loaded run, or else of the next one.</summary>
internal sealed class SandboxStatus
{
    private readonly List<string> _enforced = [];
    private readonly List<string> _notEnforced = [];
    private readonly PluginSandbox? _declared;
    private readonly PluginSandbox? _effective;
    private readonly OperatorSandbox _operator;
    private readonly int _landlockAbi;
    private readonly string _summary;

    public SandboxStatus(ModuleAgent agent, Plugin plugin, SandboxPlanner sandboxes)
    {
        var run = agent.Loaded;
        var policy = sandboxes.PolicyOf(run?.Plugin ?? plugin);
        var refusal = run is null ? sandboxes.FindRefusal(plugin, policy) : null;
        var kernel = sandboxes.Kernel;
        _declared = (run?.Plugin ?? plugin).Manifest?.Sandbox;
        _operator = policy.Operator;
        _landlockAbi = kernel.LandlockAbi;
        if (run is not null)
        {
            _effective = run.Runner.Confinement?.Sandbox;
        }
        else if (refusal is null)
        {
            _effective = policy.Sandbox;
        }

        if (_effective is null)
        {
            if (refusal is not null)
            {
                _summary = $"the module cannot start: {refusal}";
            }
            else if (run is { IsDebugged: true })
            {
                _summary = run.IsAttached ? "none: the runner was started by hand" : "none: the module runs with --debug";
            }
            else if (policy.Reason.Length > 0)
            {
                _summary = $"none: {policy.Reason}";
            }
            else
            {
                _summary = "none: the running code was started without one and has not been reloaded";
            }

            return;
        }

        Assess(_effective, kernel);
        var landlock = kernel.ConfinesFiles ? $"Landlock ABI {kernel.LandlockAbi}" : "no Landlock";
        _summary = $"{(_notEnforced.Count == 0 ? "enforced" : "partly enforced")} ({landlock}, {(kernel.HasSeccomp ? "" : "no ")}seccomp)";
    }

    public ModuleSandboxData ToData() => new()
    {
        Confined = _effective is not null,
        Summary = _summary,
        Declared = _declared?.ToElement(),
        Operator = _operator.Text,
        Grants = _effective?.Grants() ?? [],
        LandlockAbi = _landlockAbi,
        Enforced = _enforced,
        NotEnforced = _notEnforced,
    };

    public IEnumerable<(string Label, string Value)> Rows() =>
    [
        ("status:", _summary),
        ("operator:", _operator.Text ?? ""),
        .. (_effective?.Grants() ?? []).Select(static grant => ("may:", grant)),
        ("enforced:", string.Join(", ", _enforced)),
        .. _notEnforced.Select(static gap => ("not enforced:", gap)),
    ];

    private void Assess(PluginSandbox sandbox, KernelSupport kernel)
    {
        const string NeedsSupervision = "needs seccomp user notifications (Linux 5.9)";
        Add("files", kernel.ConfinesFiles, "needs Landlock (Linux 5.13); the module can read the manager's keyring and bypass the rest");
        var modeGap = kernel.HasSeccomp ? "with files.write, it can change those of any file of the manager's user" : "needs seccomp";
        Add("file modes and times", kernel.CanSuperviseMetadata || (kernel.HasSeccomp && sandbox.Write.IsEmpty), modeGap);
        if (sandbox.Connect.IsEmpty && sandbox.Listen.IsEmpty)
        {
            Add("network", kernel.HasSeccomp, "needs seccomp");
        }
        else if (!sandbox.Connect.IsAny || !sandbox.Listen.IsAny)
        {
            var namesPorts = sandbox.Connect is { IsAny: false, IsEmpty: false } || sandbox.Listen is { IsAny: false, IsEmpty: false };
            var tcp = kernel.HasSeccomp && (kernel.ConfinesTcpPorts || (!namesPorts && kernel.CanSupervise));
            Add("TCP ports", tcp, "needs Landlock ABI 4 (Linux 6.7)");
            Add("UDP ports", kernel.HasSeccomp && kernel.ConfinesUdpPorts, "needs Landlock ABI 10");
        }

        Add("Unix sockets", kernel.CanSupervise || (kernel.HasSeccomp && kernel.ConfinesUnixSockets), NeedsSupervision);
        Add("signals", kernel.CanSupervise || kernel.ScopesSignals, NeedsSupervision);
        if (!sandbox.Programs)
        {
            Add("programs", kernel.CanSupervise, NeedsSupervision);
        }

        _enforced.Add("secret Ceph options");
    }

    private void Add(string subject, bool isEnforced, string gap)
    {
        if (isEnforced)
        {
            _enforced.Add(subject);
        }
        else
        {
            _notEnforced.Add($"{subject}: {gap}");
        }
    }
}
