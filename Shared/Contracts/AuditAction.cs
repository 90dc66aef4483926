namespace ClusterPortal.Shared.Contracts;

/// <summary>What the audit log tells of, beside the operations that people ask for (<see cref="OperationKind"/>).</summary>
public static class AuditAction
{
    public const string SignIn = "sign-in";
    public const string SignOut = "sign-out";

    /// <summary>A request that was refused.</summary>
    public const string Request = "request";

    public const string CreateSignInLink = "create-sign-in-link";
    public const string CreateUser = "create-user";
    public const string ChangeUser = "change-user";
    public const string DeleteUser = "delete-user";
    public const string CreateToken = "create-token";
    public const string RevokeToken = "revoke-token";
    public const string CreateEnrollmentToken = "create-enrollment-token";
    public const string RevokeEnrollmentToken = "revoke-enrollment-token";
    public const string Enroll = "enroll";
    public const string RevokeAgent = "revoke-agent";
    public const string CreateCluster = "create-cluster";
    public const string ChangeTopology = "change-topology";
    public const string Collect = "collect";
    public const string Rollback = "rollback";
    public const string RecoverRevision = "recover-revision";
    public const string RecoverKeys = "recover-keys";
    public const string AdoptCluster = "adopt-cluster";
    public const string TestAlert = "test-alert";
    public const string ChangeMailServer = "change-mail-server";
    public const string RemoveMailServer = "remove-mail-server";
    public const string TestMailServer = "test-mail-server";
    public const string SilenceAlerts = "silence-alerts";
    public const string EndSilence = "end-silence";
    public const string AcknowledgeAlert = "acknowledge-alert";
    public const string ChangeAlertSettings = "change-alert-settings";
    public const string DeleteCluster = "delete-cluster";
    public const string Demonstration = "demonstration";
}
