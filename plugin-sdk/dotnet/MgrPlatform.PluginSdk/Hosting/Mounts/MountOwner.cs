namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>The parts of a module that its mounted applications use.</summary>
/// <param name="Module">The module.</param>
/// <param name="Services">Null if the module has no service container.</param>
/// <param name="Log">The module's log.</param>
internal sealed record MountOwner(MgrModule Module, ModuleServices? Services, LogBatch Log);
