using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Services;

namespace MgrPlatform.Modules;

/// <summary>What the cluster keeps for a module: <c>module options</c> and <c>module purge</c>.</summary>
internal static class StoredSettings
{
    public static CommandResult List(IModuleBackend backend, ModuleAgent agent, CommandRequest request) => HostCommands.Rows(
        request,
        ["name", "type", "value", "default", "allowed", "description"],
        HostOptions.AddTo(agent.Declarations.Options).Select(option => (string[])
        [
            option.Name,
            option.Type,
            backend.Options.GetValueOrDefault($"mgr/{agent.Name}/{option.Name}", ""),
            $"{option.Default}",
            option.Min is null && option.Max is null ? string.Join('|', option.EnumAllowed) : $"{option.Min}..{option.Max}",
            option.Description,
        ]));

    public static async Task<CommandResult> PurgeAsync(
        HostContext context, string module, CommandRequest request, CancellationToken cancellationToken)
    {
        var backend = context.Backend;
        if (!ManifestReader.NamePattern().IsMatch(module))
        {
            return CommandResult.Failure(Errno.Invalid, $"'{module}' is not a valid module name");
        }

        if (backend.EnabledModules.Contains(module))
        {
            return CommandResult.Failure(Errno.Busy, $"module '{module}' is enabled; run 'ceph mgr module disable {module}' first");
        }

        bool IsIts(string key) => key.StartsWith($"mgr/{module}/", StringComparison.Ordinal);
        var (options, keys) = (backend.Options.Keys.Where(IsIts).ToList(), backend.Store.Keys.Where(IsIts).ToList());
        var what = $"{options.Count} option(s) and {keys.Count} key(s) of module '{module}'";
        if (request.Command["yes_i_really_mean_it"]?.GetValue<bool>() != true)
        {
            return CommandResult.Failure(Errno.PermissionDenied, $"this permanently deletes {what}; add --yes-i-really-mean-it");
        }

        foreach (var option in options)
        {
            await backend.SetOptionAsync(option, null, cancellationToken);
        }

        foreach (var key in keys)
        {
            await backend.SetStoreAsync(key, null, cancellationToken);
        }

        await context.Actions.PurgeAsync(module, cancellationToken);
        await context.Modes.ActAsync(module, cancellationToken);
        return CommandResult.Success($"deleted {what}");
    }
}
