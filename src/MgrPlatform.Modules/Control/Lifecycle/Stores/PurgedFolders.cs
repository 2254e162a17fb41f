using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// Deletes this host's data directory of each module that has a <see cref="PurgeRecord"/>. An empty file next to the directory marks a
/// purge as done here, so that the files of a later module stay. Thread-safe.
/// </summary>
internal sealed class PurgedFolders(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(PurgeRecord.Records);
        registry.PurgeSteps.Add((module, change, cancellationToken) =>
            PurgeRecord.Records.PutAsync(env.Backend, module, new PurgeRecord(PurgeRecord.CurrentFormat, change.Id), cancellationToken));
        registry.AddStep("purged directories", Follow);
        registry.AddCheck(CheckKind.Change, ListProblems);
    }

    /// <summary>Deletes the directory if that is due.</summary>
    /// <returns>Why no code may get the directory; null if it may.</returns>
    public async Task<string?> DeleteAsync(string module)
    {
        while (IsDue(module))
        {
            if (modules.Find(module)?.Runs.Loaded.Any() == true)
            {
                return "its data was purged, and the run that can still write the purged files has not exited";
            }

            if (await JoinOrStart(module) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private static void DeleteContent(DirectoryInfo folder)
    {
        PrivateFolder.Ensure(folder.FullName); // A module can take away its own permissions.
        foreach (var entry in folder.EnumerateFileSystemInfos("*", AllEntries))
        {
            if (entry is DirectoryInfo { LinkTarget: null } inner)
            {
                DeleteContent(inner);
            }

            entry.Delete();
        }
    }

    /// <summary>The data directory may still have the files of a purged module.</summary>
    private bool IsDue(string module)
    {
        if (env.Backend.Store.GetValueOrDefault(PurgeRecord.Records.Prefix + module) is not { } text)
        {
            return false;
        }

        lock (_lock)
        {
            if (_attempts.GetValueOrDefault(module) is { } last && last.Record == text)
            {
                return last.Problem is not { IsCompletedSuccessfully: true, Result: null };
            }

            if (PurgeRecord.Records.Find(env.Backend.Store, module).Value is { } record && File.Exists(MarkerOf(module, record)))
            {
                _attempts[module] = new Attempt(text, Task.FromResult<string?>(null), env.Clock());
                return false;
            }

            return true;
        }
    }

    private Task<string?> JoinOrStart(string module)
    {
        lock (_lock)
        {
            var store = env.Backend.Store;
            if (_attempts.GetValueOrDefault(module) is { Problem.IsCompleted: false } running)
            {
                return running.Problem;
            }

            var stored = PurgeRecord.Records.Find(store, module);
            if (stored.Value is not { } record)
            {
                var problem = stored.Exists ? $"its data directory may have the files of a purged module, and {stored.Problem}" : null;
                return Task.FromResult(problem);
            }

            var attempt = new Attempt(store[PurgeRecord.Records.Prefix + module], Task.Run(() => Delete(module, record)), env.Clock());
            return (_attempts[module] = attempt).Problem;
        }
    }

    /// <summary>The directory itself stays, because an operator may have made it a link or a mount point.</summary>
    private string? Delete(string module, PurgeRecord record)
    {
        var (folder, marker) = (new DirectoryInfo(env.Options.DataFolderOf(module)), MarkerOf(module, record));
        try
        {
            if (!File.Exists(marker))
            {
                if (folder.Exists)
                {
                    DeleteContent(folder);
                }

                if (new DirectoryInfo(env.Options.CacheFolderOf(module)) is { Exists: true } caches)
                {
                    DeleteContent(caches);
                }

                PrivateFolder.Ensure(folder.Parent!.FullName);
                File.WriteAllBytes(marker, []);
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ModuleText.OneLine($"the purged files in {folder.FullName} could not be deleted: {error.Message}");
        }
    }

    private string MarkerOf(string module, PurgeRecord record) => env.Options.DataFolderOf($".purged-{module}-{record.Id}");

    private void Follow()
    {
        foreach (var module in PurgeRecord.Records.Names(env.Backend.Store).Where(IsDue))
        {
            var agent = modules.Find(module);
            if (agent?.Loaded is not null && PurgeRecord.Records.Find(env.Backend.Store, module).Value is not null)
            {
                // This host has missed that the module was disabled, or has started it before the record arrived.
                agent.Post(new ModuleInput.Unload("its data was purged"));
            }
            else if (agent is null or { Runs.IsEmpty: true } && !HasJustFailed(module))
            {
                _ = JoinOrStart(module);
            }
        }
    }

    private bool HasJustFailed(string module)
    {
        lock (_lock)
        {
            return _attempts.GetValueOrDefault(module) is { Problem: { IsCompletedSuccessfully: true, Result: not null } } last
                && env.Clock() - last.At < RetryDelay;
        }
    }

    private List<string> ListProblems()
    {
        lock (_lock)
        {
            return
            [
                .. from pair in _attempts.ToList()
                   where pair.Value.Problem is { IsCompletedSuccessfully: true, Result: not null } && IsDue(pair.Key)
                   select $"Module '{pair.Key}' has an unfinished change: {pair.Value.Problem.Result}. It is retried automatically",
            ];
        }
    }

    /// <param name="Record">The stored text of the <see cref="PurgeRecord"/>.</param>
    private sealed record Attempt(string Record, Task<string?> Problem, TimeSpan At);
}
