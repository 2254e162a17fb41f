using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Sync;

/// <summary>Dispatches sync messages to the provider or the requester, according to the member's role.</summary>
internal sealed class SyncRoutes(
    MachineContext context,
    Membership membership,
    Witness witness,
    SyncRequester requester,
    SyncProvider provider,
    QuorumMachine machine)
{
    public void OnSync(string from, SyncMessage message)
    {
        switch (message.Operation)
        {
            case SyncOperation.GetCookieFull or SyncOperation.GetCookieRecent:
                OnCookieRequest(from, message);
                break;
            case SyncOperation.GetChunk:
                provider.OnChunkRequest(from, message);
                break;
            case SyncOperation.Cookie or SyncOperation.Chunk or SyncOperation.LastChunk or SyncOperation.NoCookie
                when machine.Role == QuorumRole.Synchronizing && requester.IsProvider(from):
                requester.OnMessage(message);
                break;
            case SyncOperation.Cookie or SyncOperation.Chunk or SyncOperation.LastChunk or SyncOperation.NoCookie:
                context.Drop(DropReason.WrongSender);
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    private void OnCookieRequest(string from, SyncMessage message)
    {
        var canProvide = machine.Role != QuorumRole.Synchronizing && membership.IsTrusted;
        if (machine.IsInQuorum || !witness.CanProvideFor(from))
        {
            provider.OnCookieRequest(from, message, machine.Epoch, canProvide, machine.IsReadable(0, context.Now));
            return;
        }

        // The requester records this member's last version as its floor and refuses any provider below it. There is no quorum to
        // restore commits that a crash here would lose, so flush them to disk before replying.
        context.WriteDurably(
            StoreTransaction.Empty, () => provider.OnCookieRequest(from, message, machine.Epoch, canProvide, isUpToDate: true));
    }
}
