using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;

namespace MgrPlatform.Manager.Hosting;

// cephadm enables a module, waits until mgr_status shows that epoch of the MgrMap, and sends the module's commands at once. ceph-mgr
// gets there by restarting. This manager does not restart, so it holds the epoch back until the monitors have the commands.
public sealed partial class ManagerDaemon
{
    private readonly ReadyEpoch _readyEpoch = new();
    private Task _modulesSettled = Task.CompletedTask;

    /// <summary>Called by the loop after each input and its effects.</summary>
    private void FollowReadiness(RoleInput input, List<RoleEffect> effects)
    {
        if (_machine.Role != ManagerRole.Active || _term is not { } term)
        {
            _readyEpoch.Reset(_machine.MapEpoch);
            return;
        }

        if (effects.Exists(static effect => effect is RoleEffect.RunModules))
        {
            _readyEpoch.Hold();
            _modulesSettled = term.Host.WhenSettledAsync(_starting!.Token);
        }

        if (_readyEpoch.IsHeld && input is RoleInput.Tick)
        {
            var monMap = _monitors.Maps.MonMap!;
            _readyEpoch.Check(_modulesSettled.IsCompleted && _machine.HasPublished(ModuleWire.Commands(term.Commands, monMap)));
        }

        _readyEpoch.Follow(_machine.MapEpoch);
    }
}
