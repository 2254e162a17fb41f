using System.Diagnostics;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// Builds one project repeatedly. MSBuild runs first, and records its inputs and the compiler's arguments. While only the text of source
/// files changes, the compiler alone updates the output. Each run gets a copy of that output. Not thread-safe.
/// </summary>
internal sealed class SourceBuild(ModuleHostOptions options, BuildInputs inputs, ProjectBuild build)
{
    private readonly HashSet<RecordedProject> _recompiled = [];
    private readonly RewrittenInputs _rewritten = new();
    private RecordedProject[] _projects = [];

    /// <summary>The watched inputs of the output; null if MSBuild must run.</summary>
    private FileVersions? _versions;

    private FileVersions _unwatched = new([]);
    private IgnoreFile _ignored = new("");
    private string? _unshipped;

    public ProjectBuild Build => build;

    private IEnumerable<string> UnwatchedFiles => _projects
        .SelectMany(each => each.Directory == build.Folder ? each.StateFiles : each.StateFiles.Concat(each.DataFiles))
        .Where(MayAffectMsBuild);

    /// <param name="onCompiling">Called if the copy is complete except for the assemblies that are being compiled.</param>
    public async Task BuildAsync(RunnerStart start, string target, Action onCompiling, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();

        // Before the build, so that a file that is saved meanwhile is built again.
        var versions = inputs.ReadVersions(build.Folder);
        var changed = versions.ChangedSince(_versions ?? new FileVersions([])).ToList();
        foreach (var edited in _projects.Where(recorded => recorded.Sources.Overlaps(changed) || recorded.OtherInputs.Overlaps(changed)))
        {
            edited.MarkOutdated();
        }

        var outdated = inputs.TakeRebuildRequest(build.Folder) ? null : FindOutdated(versions, changed);
        if (outdated is null || !await TryCompileAsync(start, outdated, target, onCompiling, cancellationToken))
        {
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"building {build.Project}");
            versions = await RunMsBuildAsync(start, versions, cancellationToken);
            CopyOutput(target, static _ => true);
            var remark = FindUnknownInput() is { } reason ? $"; every save needs a full build, because {reason}" : "";
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"built in {watch.Elapsed.TotalSeconds:0.0} s{remark}");
        }
        else if (outdated.Count > 0)
        {
            start.Log.Write(LogLevel.Information, BuildOutput.LogSource, $"compiled in {watch.Elapsed.TotalSeconds:0.0} s");
        }

        start.Notes.AddRange(_unshipped is null ? [] : [_unshipped]);
        _versions = versions;
    }

    private string? FindUnknownInput() => _projects.SelectMany(static each => each.UnknownInputs).FirstOrDefault();

    /// <returns>The projects to compile, each after those that it references; null if MSBuild must run.</returns>
    private List<RecordedProject>? FindOutdated(FileVersions versions, List<string> changed)
    {
        var hasOutput = _versions is not null && Directory.Exists(build.Output);
        if (FindUnknownInput() is not null && _rewritten.AreUnchanged(versions, hasOutput))
        {
            return [];
        }

        if (!hasOutput || _projects.Length == 0 || !versions.HasSameFiles(_versions!))
        {
            return null;
        }

        // Without any change this is a restart, for example after a crash, and the module should get the same code again.
        if (changed.Count == 0)
        {
            return [];
        }

        var hasUnwatchedChange = new FileVersions(UnwatchedFiles).ChangedSince(_unwatched).Any();
        if (FindUnknownInput() is not null || hasUnwatchedChange || changed.Exists(MayAffectMsBuild))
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
        && (candidate.Directory == build.Folder || _projects.Any(other => other.References(candidate)))
        && !_projects.Any(other => other.UsesOtherwise(candidate));

    private async Task<bool> TryCompileAsync(
        RunnerStart start, List<RecordedProject> outdated, string target, Action onCompiling, CancellationToken cancellationToken)
    {
        CopyOutput(target, static _ => true);
        var output = new BuildOutput();
        foreach (var next in outdated.TakeWhile(_ => !output.HasFailed))
        {
            var compiler = next.PrepareCompiler(build.Output, _recompiled, Path.Combine(build.Workspace, "csc.rsp"));
            var compiling = output.RunAsync(compiler, cancellationToken);
            onCompiling();
            await compiling;
            _recompiled.Add(next);
        }

        if (output.IsInconclusive)
        {
            return false;
        }

        output.Report(start);
        CopyOutput(target, path => outdated.Exists(compiled => Path.ChangeExtension(path, ".dll") == compiled.Assembly));
        return true;
    }

    /// <returns>The versions of the inputs that it has built, including those that were not known before.</returns>
    private async Task<FileVersions> RunMsBuildAsync(RunnerStart start, FileVersions before, CancellationToken cancellationToken)
    {
        _versions = null;
        _recompiled.Clear();
        _rewritten.BeforeBuild();
        var output = new BuildOutput();
        await output.RunAsync(build.Prepare(options.DotNet, Path.Combine(options.SdkDirectory, "dotnet")), cancellationToken);

        // A build that has failed may not have reached every project.
        var recorded = build.ReadRecords();
        _projects = output.HasFailed ? [.. recorded.UnionBy(_projects, static each => each.Directory)] : recorded;
        _unwatched = before.Backdate(UnwatchedFiles);
        string[] files =
        [
            .. _projects.SelectMany(static each => each.Sources.Concat(each.OtherInputs)),
            .. output.FilesWithErrors,
            Path.Combine(build.Folder, IgnoreFile.Name),
        ];
        var versions = inputs.Watch(build.Folder, _projects.SelectMany(static each => each.Wildcards), files, before);
        _rewritten.AfterBuild(versions, inputs.ReadVersions(build.Folder));
        output.Report(start);
        _ignored = ReadIgnoreFile();
        if (build.FindExcludedCode(_ignored) is { } mistake)
        {
            throw new RunnerStartException(mistake, isPermanent: true);
        }

        _unshipped = UnshippedFiles.Describe(build, _projects, _ignored);
        return versions;
    }

    private IgnoreFile ReadIgnoreFile()
    {
        try
        {
            return IgnoreFile.Read(build.Folder);
        }
        catch (InvalidDataException error)
        {
            throw new RunnerStartException(error.Message, isPermanent: true);
        }
    }

    /// <param name="isWanted">Selects files by their relative paths.</param>
    private void CopyOutput(string target, Func<string, bool> isWanted)
    {
        string PathOf(FolderEntry entry) => Path.GetRelativePath(build.Output, entry.Path);
        Directory.CreateDirectory(build.Output); // A project with IsPublishable=false writes nothing.
        var shipped = FolderFiles.Walk(build.Output, entry => !ProjectBuild.LeavesOut(_ignored, PathOf(entry), entry.IsDirectory));
        foreach (var path in shipped.Where(static entry => !entry.IsDirectory).Select(PathOf).Where(isWanted))
        {
            Replace(Path.Combine(build.Output, path), Path.Combine(target, path));
        }

        Replace(Path.Combine(build.Folder, PluginManifest.FileName), Path.Combine(target, PluginManifest.FileName));
    }

    /// <summary>In one step, because the run's process may already be reading its directory.</summary>
    private void Replace(string source, string destination)
    {
        var temporary = Path.Combine(build.Workspace, "copy");
        File.Copy(source, temporary, overwrite: true);
        Directory.CreateDirectory(Path.GetDirectoryName(destination)!);
        File.Move(temporary, destination, overwrite: true);
    }
}
