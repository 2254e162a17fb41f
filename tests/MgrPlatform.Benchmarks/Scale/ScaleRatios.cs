using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Reports each step of mgrp relative to the Ceph release that is best at it.</summary>
/// <param name="products">The median results of mgrp and of each Ceph release that ran.</param>
internal sealed class ScaleRatios(Report report, string benchmark, Dictionary<string, List<StepResult>> products)
{
    public const string Mgrp = "mgrp";
    private const string Unit = "x Ceph";
    private const double Parity = 1.2; // One run varies by about this much.

    public void ReportAll()
    {
        foreach (var step in products.Values.SelectMany(static results => results).Select(static result => result.Name).Distinct())
        {
            ReportStep(step);
        }

        if (Find(Mgrp, ManagerSteps.Reporting) is { Error: null } manager && Find(Mgrp, BareReceiver.Step) is { Error: null } limit)
        {
            report.AddFigure(benchmark, "reports, without modules", manager.OwnCpuSeconds / limit.CpuSeconds, "x bare receiver", goal: 2);
        }
    }

    private static double GoalOf(StepResult step) => step.Name switch
    {
        ManagerSteps.Reporting or ManagerSteps.Idling => 0.25,
        ManagerSteps.Connecting => 0.33,
        ManagerSteps.Starting => 0.5,
        _ when step.Name.Contains(ReadCommands.OkToStop, StringComparison.Ordinal) => 0.5,
        _ => step.Runs > 1 ? 1 : Parity,
    };

    private StepResult? Find(string product, string step) => products.GetValueOrDefault(product)?.Find(result => result.Name == step);

    private void ReportStep(string step)
    {
        var note = string.Join("; ", products.Keys.Select(product => $"{product}: {Find(product, step)?.ToString() ?? "not run"}"));
        var mgrp = Find(Mgrp, step);
        var cephs = products.Keys.Where(static product => product != Mgrp).Select(product => Find(product, step)).OfType<StepResult>();
        var succeeded = cephs.Where(static ceph => ceph is { IsUnsupported: false, Error: null }).ToList();
        if (mgrp?.Error is not null || cephs.Any(static ceph => ceph.Error is not null))
        {
            report.Fail(benchmark, step, note);
        }

        if (mgrp is { Error: null } && succeeded.Count > 0)
        {
            ReportRatios(mgrp, succeeded, note);
        }
        else if ((mgrp ?? succeeded.FirstOrDefault()) is { Error: null } alone)
        {
            report.Add(new Measurement(benchmark, step, alone.Runs, alone.CpuSeconds * 1000, null, "CPU ms", null, note, null));
        }
    }

    private void ReportRatios(StepResult mgrp, List<StepResult> cephs, string note)
    {
        var goal = GoalOf(mgrp);
        var ratio = mgrp.CpuSeconds / cephs.Min(static ceph => ceph.CpuSeconds);
        report.Add(new Measurement(benchmark, mgrp.Name, mgrp.Runs, ratio, null, Unit, goal, note, null));

        // A first call finds cold caches, so it is never compared with a repeated one.
        if (mgrp.RepeatedSeconds / cephs.Min(static ceph => ceph.RepeatedSeconds) is { } repeated)
        {
            report.AddFigure(benchmark, $"{mgrp.Name}, repeated", repeated, Unit, goal);
        }

        if (mgrp.Name == ManagerSteps.Reporting)
        {
            var memory = mgrp.MemoryMib / cephs.Min(static ceph => ceph.MemoryMib);
            report.AddFigure(benchmark, "memory with modules, during reports", memory, Unit, goal: 0.4);
        }
        else if (mgrp.Name == MonitorSteps.Upmaps)
        {
            report.AddFigure(benchmark, "epochs for the upmaps", mgrp.Epochs, "", goal: cephs.Min(static ceph => ceph.Epochs));
        }
    }
}
