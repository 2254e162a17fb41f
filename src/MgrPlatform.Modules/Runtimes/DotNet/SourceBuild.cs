using System.Diagnostics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runtimes.DotNet;

/// <summary>
/// Builds one project repeatedly. MSBuild runs first, and records the compiler's arguments. While only the text of source files changes,
/// the compiler runs alone, on a copy of the previous result. Not thread-safe.
/// </summary>
internal sealed class SourceBuild(ModuleHostOptions options, BuildInputs inputs, string project, string configuration)
{
    private readonly string _folder = Path.GetDirectoryName(project)!;
    private readonly HashSet<RecordedProject> _recompiled = [];
    private RecordedProject[] _projects = [];

    /// <summary>The inputs of <see cref="_latest"/>; null if MSBuild must run.</summary>
    private FileVersions? _versions;

    private string _first = "";
    private string _latest = "";

    /// <summary>The earlier results that the next build reads.</summary>
    public string[] Needed => [_first, _latest];

    public async Task BuildAsync(RunnerStart start, string target, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();

        // Before the build, so that a file that is saved meanwhile is built again.
        var versions = inputs.ReadVersions(_folder);
        var changed = versions.ChangedSince(_versions ?? new FileVersions([])).ToList();
        foreach (var edited in _projects.Where(recorded => recorded.Sources.Overlaps(changed)))
        {
            edited.MarkOutdated();
        }

        var outdated = inputs.TakeRebuildRequest(_folder) ? null : FindOutdated(versions, changed);
        if (outdated is null || !await TryCompileAsync(start, outdated, target, cancellationToken))
        {
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"building {project}");
            versions = await RunMsBuildAsync(start, versions, target, cancellationToken);
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"built in {watch.Elapsed.TotalSeconds:0.0} s");
        }
        else if (outdated.Count > 0)
        {
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"compiled in {watch.Elapsed.TotalSeconds:0.0} s");
        }

        _versions = versions;
        _latest = target;
    }

    /// <returns>The projects to compile, each after those that it references; null if MSBuild must run.</returns>
    private List<RecordedProject>? FindOutdated(FileVersions versions, List<string> changed)
    {
        if (_versions is null || _projects.Length == 0 || !versions.HasSameFiles(_versions) || !Needed.All(Directory.Exists))
        {
            return null;
        }

        if (changed.Exists(MayAffectMsBuild))
        {
            return null;
        }

        List<RecordedProject> outdated = [];
        for (List<RecordedProject> rest = [.. _projects]; rest.Count > 0;)
        {
            if (rest.Find(candidate => !rest.Exists(candidate.References)) is not { } next)
            {
                return null;
            }

            rest.Remove(next);
            if (next.Sources.Overlaps(changed) || outdated.Exists(next.References))
            {
                outdated.Add(next);
            }
        }

        return outdated.TrueForAll(CanCompileAlone) ? outdated : null;
    }

    /// <summary>A package's build step can read any file. Only the kinds that are known to be harmless are ruled out.</summary>
    private bool MayAffectMsBuild(string file) => _projects.Any(recorded => recorded.OtherInputs.Contains(file))
        || (Path.GetExtension(file) is not (".cs" or ".md") && Path.GetFileName(file) != PluginManifest.FileName);

    /// <summary>A referenced project that is not used as a library, such as a code generator, affects the build in other ways.</summary>
    private bool CanCompileAlone(RecordedProject candidate) => candidate.IsRepeatable
        && (candidate.Directory == _folder || _projects.Any(other => other.References(candidate)))
        && !_projects.Any(other => other.UsesOtherwise(candidate));

    private async Task<bool> TryCompileAsync(
        RunnerStart start, List<RecordedProject> outdated, string target, CancellationToken cancellationToken)
    {
        PluginCopy.Make(_latest, target);
        var output = new BuildOutput();
        foreach (var next in outdated.TakeWhile(_ => !output.HasFailed))
        {
            await output.RunAsync(next.PrepareCompiler(target, _recompiled, Path.Combine(target, ".csc.rsp")), cancellationToken);
            _recompiled.Add(next);
        }

        if (output.IsInconclusive)
        {
            Directory.Delete(target, recursive: true);
            return false;
        }

        output.Report(start);
        return true;
    }

    /// <returns>The versions of the inputs that it has built, including those that were not known before.</returns>
    private async Task<FileVersions> RunMsBuildAsync(
        RunnerStart start, FileVersions before, string target, CancellationToken cancellationToken)
    {
        _versions = null;
        _first = target;
        _recompiled.Clear();

        var records = Directory.CreateDirectory(Path.Combine(target, ".records")).FullName;
        var targets = Path.Combine(records, "RecordBuild.targets");
        using (var reader = new StreamReader(typeof(SourceBuild).Assembly.GetManifestResourceStream(Path.GetFileName(targets))!))
        {
            await File.WriteAllTextAsync(targets, await reader.ReadToEndAsync(cancellationToken), cancellationToken);
        }

        File.SetLastWriteTimeUtc(targets, DateTime.UnixEpoch); // A new import would make every project look changed.
        var info = new ProcessStartInfo(options.DotNet, ["build", project, "--nologo", "-v", "q", "-c", configuration, "-o", target])
        {
            WorkingDirectory = _folder,
            Environment =
            {
                ["MGRP_SDK"] = Path.Combine(options.SdkDirectory, "dotnet"),
                ["MgrpRecords"] = records,
                ["CustomAfterMicrosoftCSharpTargets"] = targets,
            },
        };
        var output = new BuildOutput();
        await output.RunAsync(info, cancellationToken);

        // A build that has failed may not have reached every project.
        RecordedProject[] recorded = [.. Directory.GetFiles(records, "*.project").Select(file => new RecordedProject(file, target))];
        _projects = output.HasFailed ? [.. recorded.UnionBy(_projects, static each => each.Directory)] : recorded;
        var versions = inputs.Watch(
            _folder,
            _projects.Select(static each => each.Directory),
            _projects.SelectMany(static each => each.Sources.Concat(each.OtherInputs)),
            before);
        output.Report(start);
        return versions;
    }
}
