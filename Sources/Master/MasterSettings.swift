// What a master is told when it starts.

package import Membership

/// A master has the settings of every member, and none of its own.
package typealias MasterSettings = MemberSettings
