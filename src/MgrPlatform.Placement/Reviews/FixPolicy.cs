using MgrPlatform.Placement.Assessments;

namespace MgrPlatform.Placement.Reviews;

/// <summary>What each reason of an assessment means for a fix that a module wants to recommend.</summary>
internal static class FixPolicy
{
    extension(Reason reason)
    {
        /// <summary>No fix with this reason is recommended.</summary>
        public bool BlocksFix => reason.IsUnsafe || reason.Code is "unplaced" or "backfillfull" or QuotaGrowth.Code;

        /// <summary>This is acceptable only for a fix that restores I/O.</summary>
        public bool ReducesRedundancy => reason.Code is "degraded" or "failure_stops_io";

        /// <summary>The reason does not arise if the fix is applied in small steps.</summary>
        public bool IsAvoidedByPacing => reason.Code == "pg_limit";

        /// <summary>The reason is listed among the fix's risks.</summary>
        public bool IsRisk => reason.Code is not ("much_data" or "nearfull");

        public bool LeavesOsdsUnused => reason.Code == "unused_osds";
    }
}
